-- Lets an erasure find the recording of a call whose record has expired.
ALTER TABLE recordings ADD COLUMN party TEXT COLLATE "C" NOT NULL DEFAULT '';
CREATE INDEX recordings_party ON recordings (party);

-- Recordings that were deleted while their node was away. That node asks for them when it returns.
CREATE TABLE deleted_orphans (id TEXT COLLATE "C" PRIMARY KEY, deleted_ns BIGINT NOT NULL);
