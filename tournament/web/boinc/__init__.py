"""BOINC's own calls: what clients ask of a project, at the addresses that they know."""
