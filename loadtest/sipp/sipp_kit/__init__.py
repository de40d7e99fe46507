"""The SIPp kit. `command` reads the options, `load` runs the steps of a scenario, and `report` writes the results.

`gate` has the thresholds. `sizing` computes machines from the processor time that `meter` reads at the nodes.
"""


class KitError(Exception):
    """A failure that the user can remedy. Its text says how."""
