"""Reading the BOINC project for pages; each with a fixed number of queries."""
