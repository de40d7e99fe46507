<?xml version="1.0" encoding="UTF-8"?>
<!-- Talks, holds in silence, and talks again. Checks the direction of each answer (RFC 3264 §6.1). -->
<scenario name="hold">
  <!-- include call.xml -->
  <pause/>
  <nop><action><assignstr assign_to="direction" value="sendonly"/><exec rtp_stream="pause"/></action></nop>
  <!-- include re-invite.xml -->
  <recv response="200"><action><ereg regexp="a=recvonly" search_in="body" check_it="true" assign_to="checked"/></action></recv>
  <!-- include ack.xml -->
  <pause/>
  <nop><action><assignstr assign_to="direction" value="sendrecv"/><exec rtp_stream="resume"/></action></nop>
  <!-- include re-invite.xml -->
  <recv response="200"><action><ereg regexp="a=sendrecv" search_in="body" check_it="true" assign_to="checked"/></action></recv>
  <!-- include ack.xml -->
  <pause/>
  <!-- include hang-up.xml -->
  <!-- include requests.xml -->
</scenario>
