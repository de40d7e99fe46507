<?xml version="1.0" encoding="UTF-8"?>
<!-- Calls, sends a tone, and hangs up. -->
<scenario name="inbound">
  <!-- include call.xml -->
  <pause/>
  <!-- include hang-up.xml -->
  <!-- include requests.xml -->
</scenario>
