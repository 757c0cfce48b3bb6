package io.vicinal.core.ivf;

import io.vicinal.api.Metric;
import io.vicinal.core.distance.MetricDistance;
import io.vicinal.core.index.DenseColumn;
import io.vicinal.core.kmeans.CentroidScores;
import io.vicinal.core.kmeans.KMeans;
import io.vicinal.core.kmeans.LocalityOrder;
import io.vicinal.core.vector.IndexVectors;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Learns the centroids of the lists in two levels: k-means divides a sample into about √lists
 * groups, and then each group into its share of the lists. So only one group's sample is in memory
 * at a time. For one thread.
 */
final class ListTraining {
  /** Neither the centroids nor the sample of one k-means take more. */
  static final int MOST_BYTES = 16 << 20;

  /** A shorter list would be less than a block of the cache. */
  private static final int LEAST_LIST_ROWS = 256;

  /** Lists for the root of the rows: ranking them then takes a fraction of the scan. */
  private static final int LISTS_PER_ROOT = 3;

  private static final int SAMPLED_PER_LIST = 48;
  private static final int LEAST_SAMPLED_PER_LIST = 8;

  /** Fewer lists are learnt at once. */
  private static final int LEAST_GROUPED_LISTS = 128;

  private static final int BATCH = 256;

  private final CodeSpace space;
  private final DenseColumn column;
  private final Runnable beforeRow;
  private final Random random;

  /** A group's centroid, and those of its lists. */
  @SuppressWarnings("ArrayRecordComponent") // Never compared or printed.
  record Group(float[] centroid, float[][] lists) {}

  ListTraining(CodeSpace space, DenseColumn column, Runnable beforeRow) {
    this.space = space;
    this.column = column;
    this.beforeRow = beforeRow;
    this.random = new Random(space.seed());
  }

  /** About how many lists so many vectors get. */
  static int lists(int vectors, int bits) {
    int best = Math.min(vectors / LEAST_LIST_ROWS, (int) (LISTS_PER_ROOT * Math.sqrt(vectors)));
    return Math.max(Math.min(1, vectors), Math.min(best, mostVectors(bits)));
  }

  private static int mostVectors(int bits) {
    return MOST_BYTES / Float.BYTES / bits;
  }

  /** The groups, and in them the lists, in an order that keeps near ones together. */
  List<Group> run() {
    int lists = lists(column.size(), space.bits());
    if (lists == 0) {
      return List.of();
    }
    int[] sample = sample((int) Math.min(column.size(), (long) SAMPLED_PER_LIST * lists));
    int groupCount = lists < LEAST_GROUPED_LISTS ? 1 : (int) Math.sqrt(lists);
    float[][] centroids = centroids(sample, groupCount);
    int[] groupOf = assign(sample, centroids);
    List<Group> groups = new ArrayList<>();
    for (int group = 0; group < centroids.length; group++) {
      int number = group;
      int[] members =
          IntStream.range(0, sample.length)
              .filter(i -> groupOf[i] == number)
              .map(i -> sample[i])
              .toArray();
      if (members.length > 0) {
        int share = (int) Math.max(1, Math.round((double) lists * members.length / sample.length));
        groups.add(new Group(centroids[group], centroids(members, share)));
      }
    }
    return Collections.unmodifiableList(groups);
  }

  /** One ordinal of each stretch of the column, at a random place in it: rows may have a period. */
  private int[] sample(int count) {
    int[] ordinals = new int[count];
    for (int i = 0; i < count; i++) {
      int from = IndexVectors.spread(i, count, column.size());
      ordinals[i] = from + random.nextInt(IndexVectors.spread(i + 1, count, column.size()) - from);
    }
    return ordinals;
  }

  /** At most so many centroids of some rows. */
  private float[][] centroids(int[] ordinals, int count) {
    int wanted = Math.min(mostVectors(space.bits()), 2 * SAMPLED_PER_LIST * count);
    List<float[]> vectors =
        read(IndexVectors.sample(wanted, ordinals.length).map(i -> ordinals[i]));
    Collections.shuffle(vectors, random);
    int possible = Math.max(1, Math.min(count, vectors.size() / LEAST_SAMPLED_PER_LIST));
    float[][] centroids =
        KMeans.SEQUENTIAL.centroids(MetricDistance.of(Metric.EUCLIDEAN), vectors, possible);
    LocalityOrder.sort(Arrays.asList(centroids));
    return centroids;
  }

  private int[] assign(int[] ordinals, float[][] centroids) {
    int[] nearest = new int[ordinals.length];
    CentroidScores scores = CentroidScores.byDistance(centroids);
    for (int from = 0; from < ordinals.length && centroids.length > 1; from += BATCH) {
      int to = Math.min(ordinals.length, from + BATCH);
      int[][] best = scores.best(read(Arrays.stream(ordinals, from, to)), 1);
      for (int i = from; i < to; i++) {
        nearest[i] = best[i - from][0];
      }
    }
    return nearest;
  }

  private List<float[]> read(IntStream ordinals) {
    beforeRow.run();
    return ordinals
        .mapToObj(ordinal -> space.read(column.vectors(), ordinal))
        .collect(Collectors.toCollection(ArrayList::new));
  }
}
