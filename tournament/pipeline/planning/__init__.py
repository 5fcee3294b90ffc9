"""From a draft to its jobs: everything that decides results is fixed here."""
