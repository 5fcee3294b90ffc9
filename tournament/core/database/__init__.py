"""Django's backend for MySQL and MariaDB, with connections that the threads of the web share."""
