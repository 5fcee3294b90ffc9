"""Files by their content, and sending them."""
