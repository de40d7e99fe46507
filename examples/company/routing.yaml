# A small company's phone number. docs/calls/call-flows.md explains this file.
inbound_trunks:
  - name: carrier
    numbers: ["+14155550100"]
    allowed_addresses: [127.0.0.1] # Put your carrier's addresses here.

accounts:
  - {user: ann, number: "101", password: "${env:ANN_PASSWORD}"}
  - {user: bob, number: "102", password: "${env:BOB_PASSWORD}"}
  - {user: cat, number: "103", password: "${env:CAT_PASSWORD}"}

dispatch_rules:
  # Every call begins here: a menu by day, and the assistant at night.
  - name: main
    trunk_ids: [carrier]
    numbers: ["+14155550100"]
    rule: {dispatch_rule_individual: {room_prefix: call}}
    attributes:
      sip.recording: "true"
      tandem.hours.open: Mo-Fr 09:00-17:00; Dec 25 off
      tandem.hours.time_zone: America/Los_Angeles
      tandem.hours.closed: rule:assistant
      tandem.menu.prompt: For our team, press 1. For our assistant, press 2.
      tandem.menu.key.1: rule:team
      tandem.menu.key.2: rule:assistant
      tandem.menu.otherwise: rule:team

  # Three phones ring for a minute, while the caller hears music.
  - name: team
    rule: {dispatch_rule_individual: {room_prefix: call}}
    attributes:
      tandem.target_only: "true"
      tandem.ring.accounts: ann,bob,cat
      tandem.wait.music: default
      tandem.wait.timeout: 1m
      tandem.wait.fallback: rule:assistant

  # The voice agent has ten seconds to join.
  - name: assistant
    rule: {dispatch_rule_individual: {room_prefix: call}}
    room_config: {agents: [{agent_name: assistant}]}
    attributes:
      tandem.target_only: "true"
      tandem.wait.timeout: 10s
      tandem.wait.fallback: rule:voicemail

  - name: voicemail
    rule: {dispatch_rule_individual: {room_prefix: call}}
    attributes:
      tandem.target_only: "true"
      tandem.voice.twiml: |
        <Response>
          <Say>Please leave a message after the beep.</Say>
          <Record maxLength="60"/>
        </Response>
