<?xml version="1.0" encoding="UTF-8"?>
<!-- Dials the four digits in the injection file and #. It uses INFO, because SIPp needs root to send RFC 4733 events. -->
<scenario name="pin">
  <!-- include call.xml -->
  <nop><action><assignstr assign_to="key" value="[field0]"/></action></nop>
  <!-- include key.xml -->
  <nop><action><assignstr assign_to="key" value="[field1]"/></action></nop>
  <!-- include key.xml -->
  <nop><action><assignstr assign_to="key" value="[field2]"/></action></nop>
  <!-- include key.xml -->
  <nop><action><assignstr assign_to="key" value="[field3]"/></action></nop>
  <!-- include key.xml -->
  <nop><action><assignstr assign_to="key" value="#"/></action></nop>
  <!-- include key.xml -->
  <!-- The caller enters the room after the prompts that ask for the PIN and confirm it. They take 3.8 s. -->
  <pause milliseconds="5000"/>
  <pause/>
  <!-- include hang-up.xml -->
  <!-- include requests.xml -->
</scenario>
