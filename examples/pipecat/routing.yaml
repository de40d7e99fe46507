# The trunk admits calls to 100 from this machine.
inbound_trunks:
  - id: local
    name: this machine
    numbers: ["100"]
    allowed_addresses: [127.0.0.1, "::1"]

# The rule gives a caller a room, and connects the bot to it.
dispatch_rules:
  - name: bot
    trunk_ids: [local]
    numbers: ["100"]
    rule:
      dispatch_rule_individual:
        room_prefix: call
    attributes:
      tandem.stream.url: ws://127.0.0.1:${env:BOT_PORT}/ws
