<!-- Returns to the scenario. As a step after the response, this could come too late for Tandem's next request:
     SIPp jumps to _unexp.main only while _unexp.retaddr is 0. -->
<action>
  <assign assign_to="position" variable="_unexp.retaddr"/>
  <assign assign_to="_unexp.retaddr" value="0"/>
  <pauserestore variable="_unexp.pausedaddr"/>
  <jump variable="position"/>
</action>
