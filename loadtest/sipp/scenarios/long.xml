<?xml version="1.0" encoding="UTF-8"?>
<!-- Asks Tandem to refresh the session every 45 s, the shortest interval of RFC 4028. -->
<scenario name="long">
  <!-- include start.xml -->
  <send retrans="500"><![CDATA[
    <!-- include invite.txt -->
    Supported: timer
    Session-Expires: 90;refresher=uas
    <!-- include sdp.txt -->
  ]]></send>
  <!-- include answered.xml -->
  <pause/>
  <!-- include hang-up.xml -->
  <!-- include requests.xml -->
</scenario>
