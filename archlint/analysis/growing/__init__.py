"""The figures of a run at any multiple of its load, each computed only for the component that is asked for."""
