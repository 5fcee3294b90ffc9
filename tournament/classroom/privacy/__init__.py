"""What the site knows of a person: handing it over, and erasing it."""
