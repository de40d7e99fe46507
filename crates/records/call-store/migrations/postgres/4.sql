-- The numbers of further parties, each between spaces and without its `+`. Most calls have none, and cost no index entry.
ALTER TABLE calls ADD COLUMN other_parties TEXT;
CREATE INDEX calls_other_parties ON calls (started_ns) WHERE other_parties IS NOT NULL;
ALTER TABLE refused_calls ADD COLUMN other_parties TEXT;
CREATE INDEX refused_calls_other_parties ON refused_calls (started_ns) WHERE other_parties IS NOT NULL;
