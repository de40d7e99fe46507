<?xml version="1.0" encoding="UTF-8"?>
<!-- Registers the user in the injection file, waits, and removes the binding. Each step is challenged. -->
<scenario name="register">
  <!-- include start.xml -->
  <nop><action><assignstr assign_to="expires" value="3600"/></action></nop>
  <!-- include binding.xml -->
  <nop><action><log message="set-up [$started] [clock_tick]"/></action></nop>
  <pause/>
  <nop><action><assignstr assign_to="expires" value="0"/></action></nop>
  <!-- include binding.xml -->
  <nop><action><log message="completed [call_id]"/></action></nop>
</scenario>
