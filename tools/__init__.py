"""Python packages behind commands of ./dev."""
