"""The guide of the site: the texts of docs/ as pages, a search, and where each hint leads."""
