"""Pages that belong to no app, and what all pages need."""
