-- Keeps both vector fields of a collection up to date while it moves from one model to another.
-- Reads a table changes (id BIGINT, text STRING, version BIGINT), and calls the two models as the
-- functions old_model and new_model.

CREATE TEMPORARY TABLE documents (
  id BIGINT,
  text STRING,
  version BIGINT,
  blue ARRAY<FLOAT>,
  blue_model STRING,
  green ARRAY<FLOAT>,
  green_model STRING,
  PRIMARY KEY (id) NOT ENFORCED
) WITH (
  'connector' = 'vicinal',
  'uri' = 'grpc://127.0.0.1:8741',
  'collection' = 'documents',
  'sink.on-replaced-collection' = 'fail'
);

INSERT INTO documents
SELECT id, text, version, old_model(text), 'old', new_model(text), 'new' FROM changes;
