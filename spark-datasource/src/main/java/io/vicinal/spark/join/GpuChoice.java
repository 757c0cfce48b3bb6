package io.vicinal.spark.join;

import io.vicinal.api.Metric;
import io.vicinal.core.device.DeviceException;
import io.vicinal.core.device.Devices;
import io.vicinal.core.device.Workspace;
import io.vicinal.spark.interop.TaskSlots;
import io.vicinal.spark.neighbors.NearestSpec;
import io.vicinal.spark.neighbors.scan.TaskGpu;
import java.util.Optional;
import org.apache.spark.sql.SparkSession;

/** Decides whether the tasks of a join compare its sides on GPUs. */
final class GpuChoice {
  /** A join of fewer CPU seconds is over before an executor has opened its GPU. */
  private static final double LEAST_SECONDS = 10;

  private GpuChoice() {}

  /** Asks an executor for its GPU if that may pay, or if the session requires one. */
  static Optional<TaskGpu> of(
      NearestJoin join, SparkSession session, IndexAccess access, JoinCosts onCpu) {
    TaskGpu.Request request = NearestSettings.gpu(session);
    boolean mayPay =
        Devices.isInstalled()
            && onCpu.allPairs() >= LEAST_SECONDS
            && !indexWins(join, access, onCpu);
    if (!(request.required() || mayPay)
        || join.parts().spec().hasTexts()
        || obstacle(join).isPresent()) {
      return Optional.empty();
    }
    return Optional.of(
        TaskGpu.find(
            session.sparkContext(),
            request,
            TaskSlots.of(session).attainable(),
            NearestSettings.blockMegabytes(join.conf(), NearestSettings.LARGE_BLOCK)));
  }

  /** Whether a stored index is chosen however fast the GPU is. */
  private static boolean indexWins(NearestJoin join, IndexAccess access, JoinCosts costs) {
    return access instanceof IndexAccess.Open open
        && join.hint()
            .map(hint -> !hint.isScan())
            .orElseGet(
                () -> costs.search(open.index(), join.parts().spec().mode()) <= costs.reading());
  }

  /** Fails if the session requires a GPU for a scan that will have none. */
  static void checkScan(NearestJoin join, SparkSession session, Optional<TaskGpu> gpu) {
    Optional<String> obstacle =
        obstacle(join).or(() -> gpu.filter(asked -> asked.share() == null).map(TaskGpu::obstacle));
    if (obstacle.isPresent() && NearestSettings.gpu(session).required()) {
      throw TaskGpu.refusal(new DeviceException(obstacle.get()));
    }
  }

  private static Optional<String> obstacle(NearestJoin join) {
    NearestSpec spec = join.parts().spec();
    if (spec.metric() == Metric.MANHATTAN) {
      return Optional.of("the manhattan distance is no product of vectors");
    }
    if (spec.k() >= Workspace.MOST_KEPT) {
      return Optional.of("k is " + spec.k() + ", and must be below " + Workspace.MOST_KEPT);
    }
    return join.hint()
        .filter(hint -> hint == JoinStrategy.HNSW || hint == JoinStrategy.SYMMETRIC_IVF)
        .map(hint -> "the hint " + hint.hint() + " asks for a strategy of the CPU");
  }
}
