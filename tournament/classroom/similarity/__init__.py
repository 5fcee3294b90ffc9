"""The sources of a tournament: as one archive, and which of them are alike."""
