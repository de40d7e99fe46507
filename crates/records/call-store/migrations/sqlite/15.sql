-- The rules at which a call has continued after `rule_id`, each between spaces.
ALTER TABLE calls ADD COLUMN later_rules TEXT;
ALTER TABLE refused_calls ADD COLUMN later_rules TEXT;
