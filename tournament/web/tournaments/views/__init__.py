"""Pages of tournaments and jobs."""
