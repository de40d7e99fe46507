"""The SIPp kit. `command` reads the options, `load` runs the steps of a scenario, and `report` writes the results."""


class KitError(Exception):
    """A failure that the user can remedy. Its text says how."""
