package io.vicinal.core.ivf;

import io.vicinal.api.Metric;
import io.vicinal.core.distance.MetricDistance;
import io.vicinal.core.index.BuildOptions;
import io.vicinal.core.index.DenseColumn;
import io.vicinal.core.kmeans.CentroidScores;
import io.vicinal.core.kmeans.KMeans;
import io.vicinal.core.kmeans.LocalityOrder;
import io.vicinal.core.vector.IndexVectors;
import io.vicinal.core.vector.SharedWork;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Learns the centroids of the lists in two levels: k-means divides a sample into about √lists
 * groups, and then each group into its share of the lists. So a thread has only one group's sample
 * in memory at a time. For one caller. The result does not depend on the threads that help.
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
  private final SharedWork work;
  private final Runnable beforeRow;
  private final Random random;

  /** A group's centroid, and those of its lists. */
  @SuppressWarnings("ArrayRecordComponent") // Never compared or printed.
  record Group(float[] centroid, float[][] lists) {}

  /**
   * The input of one k-means. It is drawn on the caller's thread, in a fixed order.
   *
   * @param ordinals ascending, as they are read
   * @param order the random order in which k-means takes them
   * @param count of the centroids
   */
  @SuppressWarnings("ArrayRecordComponent") // Never compared or printed.
  private record Draw(int[] ordinals, int[] order, int count) {}

  ListTraining(CodeSpace space, DenseColumn column, BuildOptions options) {
    this.space = space;
    this.column = column;
    this.work = options.work();
    this.beforeRow = options.beforeRow();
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
    float[][] centroids = centroids(draw(sample, groupCount), work);
    int[] groupOf = assign(sample, centroids);
    List<float[]> used = new ArrayList<>();
    List<Draw> draws = new ArrayList<>();
    for (int group = 0; group < centroids.length; group++) {
      int number = group;
      int[] members =
          IntStream.range(0, sample.length)
              .filter(i -> groupOf[i] == number)
              .map(i -> sample[i])
              .toArray();
      if (members.length > 0) {
        int share = (int) Math.max(1, Math.round((double) lists * members.length / sample.length));
        used.add(centroids[group]);
        draws.add(draw(members, share));
      }
    }
    int atOnce = groupsAtOnce(draws);
    SharedWork each = work.atMost(work.threads() / atOnce);
    return work.atMost(atOnce)
        .map(draws.size(), i -> new Group(used.get(i), centroids(draws.get(i), each)));
  }

  /** As many as the threads have memory for, even if all were as large as the largest. */
  private int groupsAtOnce(List<Draw> draws) {
    long largest = draws.stream().mapToLong(draw -> draw.ordinals().length).max().orElseThrow();
    long room = MOST_BYTES + (work.threads() - 1L) * BuildOptions.THREAD_BYTES;
    long fitting = room / (largest * space.bits() * Float.BYTES);
    return (int) Math.max(1, Math.min(fitting, Math.min(work.threads(), draws.size())));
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

  /** For at most so many centroids of some rows. */
  private Draw draw(int[] ordinals, int count) {
    int wanted = Math.min(mostVectors(space.bits()), 2 * SAMPLED_PER_LIST * count);
    int[] drawn = IndexVectors.sample(wanted, ordinals.length).map(i -> ordinals[i]).toArray();
    List<Integer> order =
        IntStream.range(0, drawn.length).boxed().collect(Collectors.toCollection(ArrayList::new));
    Collections.shuffle(order, random);
    int possible = Math.max(1, Math.min(count, drawn.length / LEAST_SAMPLED_PER_LIST));
    return new Draw(drawn, order.stream().mapToInt(Integer::intValue).toArray(), possible);
  }

  private float[][] centroids(Draw draw, SharedWork threads) {
    float[][] read = new float[draw.ordinals().length][];
    threads.eachShare(
        read.length,
        BATCH,
        (from, to) -> {
          beforeRow.run();
          for (int i = from; i < to; i++) {
            read[i] = read(draw.ordinals()[i]);
          }
        });
    List<float[]> shuffled = Arrays.stream(draw.order()).mapToObj(i -> read[i]).toList();
    float[][] centroids =
        KMeans.on(threads).centroids(MetricDistance.of(Metric.EUCLIDEAN), shuffled, draw.count());
    LocalityOrder.sort(Arrays.asList(centroids));
    return centroids;
  }

  private int[] assign(int[] ordinals, float[][] centroids) {
    int[] nearest = new int[ordinals.length];
    if (centroids.length > 1) {
      CentroidScores scores = CentroidScores.byDistance(centroids);
      work.eachShare(
          ordinals.length,
          BATCH,
          (from, to) -> {
            beforeRow.run();
            int[][] best =
                scores.best(Arrays.stream(ordinals, from, to).mapToObj(this::read).toList(), 1);
            for (int i = from; i < to; i++) {
              nearest[i] = best[i - from][0];
            }
          });
    }
    return nearest;
  }

  private float[] read(int ordinal) {
    return space.read(column.vectors(), ordinal);
  }
}
