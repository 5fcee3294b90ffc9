"""Log lines, and error reports for the site's operators."""
