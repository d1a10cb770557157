"""./dev nightly: runs the checks that CI leaves out, the stalest first, and records where each has passed."""
