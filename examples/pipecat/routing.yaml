# The trunk admits calls to 100 and 200 from this machine.
inbound_trunks:
  - id: local
    name: this machine
    numbers: ["100", "200"]
    allowed_addresses: [127.0.0.1, "::1"]

# Each rule gives a caller a room, and connects the bot to it.
dispatch_rules:
  - name: bot
    trunk_ids: [local]
    numbers: ["100"]
    rule:
      dispatch_rule_individual:
        room_prefix: call
    attributes:
      tandem.stream.url: ws://127.0.0.1:${env:BOT_PORT}/ws
  - name: wideband bot
    trunk_ids: [local]
    numbers: ["200"]
    rule:
      dispatch_rule_individual:
        room_prefix: call
    attributes:
      tandem.stream.url: ws://127.0.0.1:${env:BOT_PORT}/ws?format=pcm
      tandem.stream.format: pcm
      tandem.stream.sample_rate: "16000"
