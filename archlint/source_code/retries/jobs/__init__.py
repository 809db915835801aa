"""The retry rules of job queues, with one module for each language. `options.py` and `in_file.py` serve all."""
