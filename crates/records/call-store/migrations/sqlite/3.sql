-- The regions that may have a copy of the entry, separated by commas; empty for all.
ALTER TABLE recordings ADD COLUMN residency TEXT NOT NULL DEFAULT '';
