<send retrans="500"><![CDATA[
  <!-- include register.txt -->
]]></send>
<recv response="401" auth="true"/>
<send retrans="500"><![CDATA[
  <!-- include register.txt -->
  [field1]
]]></send>
<recv response="200"/>
