-- The work of the speech recogniser and of speech servers.
ALTER TABLE stats ADD COLUMN IF NOT EXISTS transcription_ms BIGINT NOT NULL DEFAULT 0;
ALTER TABLE stats ADD COLUMN IF NOT EXISTS speech_characters BIGINT NOT NULL DEFAULT 0;
