# The trunk admits calls to 100 from this machine.
inbound_trunks:
  - id: local
    name: this machine
    numbers: ["100"]
    allowed_addresses: [127.0.0.1, "::1"]

# The rule gives each caller a room, and sends the agent there.
dispatch_rules:
  - name: reception
    trunk_ids: [local]
    rule:
      dispatch_rule_individual:
        room_prefix: call
    room_config:
      agents:
        - agent_name: receptionist
