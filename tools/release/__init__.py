"""./dev release: all that is published of a version."""
