"""Lists of people as registrars and learning platforms write them."""
