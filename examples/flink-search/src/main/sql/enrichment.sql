-- Gives each support ticket the articles that are likely to answer it.
-- Reads a table tickets (ticket_id BIGINT, embedding ARRAY<FLOAT>), which may be a topic.

-- A search returns every column of its table: this one leaves out the articles' texts.
CREATE TEMPORARY TABLE articles (
  article_id STRING,
  embedding ARRAY<FLOAT>,
  title STRING,
  PRIMARY KEY (article_id) NOT ENFORCED
) WITH (
  'connector' = 'vicinal',
  'uri' = 'grpc://127.0.0.1:8741',
  'collection' = 'articles'
);

-- The filter is applied before the two are counted. A ticket that no article is near to stays,
-- with nulls: somebody has to answer it.
SELECT t.ticket_id, title, score AS distance
FROM tickets AS t
LEFT JOIN LATERAL TABLE(VECTOR_SEARCH(
  TABLE articles, DESCRIPTOR(embedding), t.embedding, 2,
  MAP['filter', 'published = TRUE',
      'max-distance', '0.4',
      'recall-target', '0.95',
      'max-concurrent-operations', '200'])) ON TRUE;
