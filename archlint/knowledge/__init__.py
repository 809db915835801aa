"""Facts as data, with the code that loads them: technologies, laws, libraries, prices and questions."""
