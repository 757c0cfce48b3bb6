package io.vicinal.examples.flinksearch;

import io.vicinal.api.DenseVector;
import io.vicinal.api.Mutation;
import io.vicinal.api.RecordId;
import io.vicinal.api.VectorRecord;
import io.vicinal.flink.OnReplacedCollection;
import io.vicinal.flink.VicinalSink;
import io.vicinal.flink.search.VicinalSearch;
import java.util.Map;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.table.api.DataTypes;
import org.apache.flink.table.api.Table;
import org.apache.flink.table.api.bridge.java.StreamTableEnvironment;
import org.apache.flink.types.Row;

/**
 * Says of each post whether it repeats an earlier one of its forum, and keeps those that do not in
 * the collection {@code originals}.
 *
 * <pre>
 *   posts ──► search the collection ──► compare with recent originals ──► verdicts
 *                       ▲                            │ originals
 *                       └──────── collection ◄───────┘
 * </pre>
 *
 * <p>The search alone would miss the commonest case, a post that is sent twice at once: the first
 * is still on its way round the loop when the second is searched for. See {@link RecentOriginals}.
 */
final class NearDuplicates {
  /** Posts at this cosine distance or less say the same. */
  static final double MAX_DISTANCE = 0.05;

  private static final String COLLECTION = "originals";

  private NearDuplicates() {}

  /** Defines the job, and returns a verdict for each post. */
  static DataStream<Verdict> define(DataStream<Post> posts, String uri) {
    DataStream<Verdict> verdicts =
        search(posts, uri).keyBy(verdict -> verdict.post().forum()).map(new RecentOriginals());
    verdicts
        .filter(Verdict::isOriginal)
        .sinkTo(
            VicinalSink.<Verdict>builder()
                .setUri(uri)
                .setCollection(COLLECTION)
                .setConverter(verdict -> upsert(verdict.post()))
                .setOnReplacedCollection(OnReplacedCollection.FAIL)
                .build());
    return verdicts;
  }

  private static DataStream<Verdict> search(DataStream<Post> posts, String uri) {
    StreamTableEnvironment sql = StreamTableEnvironment.create(posts.getExecutionEnvironment());
    sql.createTemporarySystemFunction("vicinal_search", VicinalSearch.class);
    sql.createTemporaryView("posts", posts);
    // A post that is read again after a failure finds itself, and so stays an original.
    String search =
        """
        SELECT p.id, p.forum, p.embedding, COALESCE(o.id, p.id) AS original
        FROM posts AS p
        LEFT JOIN LATERAL TABLE(vicinal_search(
          MAP['uri', '%s', 'collection', '%s', 'field', 'embedding', 'columns', 'id STRING',
              'max-distance', '%s'],
          p.embedding, 1, 'forum = ?', p.forum)) AS o ON TRUE\
        """
            .formatted(uri, COLLECTION, MAX_DISTANCE);
    Table found = sql.sqlQuery(search);
    return sql.<Row>toDataStream(
            found,
            DataTypes.ROW(
                DataTypes.FIELD("id", DataTypes.STRING()),
                DataTypes.FIELD("forum", DataTypes.STRING()),
                DataTypes.FIELD("embedding", DataTypes.of(float[].class)),
                DataTypes.FIELD("original", DataTypes.STRING())))
        .map(NearDuplicates::verdict);
  }

  private static Verdict verdict(Row row) {
    Post post =
        new Post(row.getFieldAs("id"), row.getFieldAs("forum"), row.getFieldAs("embedding"));
    return new Verdict(post, row.getFieldAs("original"));
  }

  private static Mutation upsert(Post post) {
    return new Mutation.Upsert(
        VectorRecord.of(RecordId.of(post.id()), "embedding", DenseVector.of(post.embedding()))
            .withAttributes(Map.of("forum", post.forum())));
  }
}
