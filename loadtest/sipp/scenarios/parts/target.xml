<ereg regexp="sips?:[^>]*" search_in="hdr" header="Contact:" assign_to="target"/>
