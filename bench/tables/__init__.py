"""The parts of bench/loads.py: its rows, how they are measured, and how they are printed."""
