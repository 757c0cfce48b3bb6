package io.vicinal.spark.neighbors.scan;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.core.device.Device;
import io.vicinal.core.device.DeviceException;
import io.vicinal.core.device.DeviceSpeed;
import io.vicinal.core.device.Devices;
import io.vicinal.core.exact.DeviceScan;
import io.vicinal.core.join.DeviceShare;
import io.vicinal.spark.neighbors.CellRdd;
import io.vicinal.spark.neighbors.JoinMetrics;
import java.io.Serializable;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.spark.SparkContext;
import org.apache.spark.TaskContext;
import org.apache.spark.resource.ResourceInformation;
import org.jspecify.annotations.Nullable;
import scala.Tuple2;

/**
 * Gives the tasks of a scan the GPU that Spark assigns, or the machine's first in local mode.
 *
 * @param share what the planner found on one executor; null if it found no GPU
 * @param obstacle why it found none; empty if it found one
 */
public record TaskGpu(Request request, @Nullable DeviceShare share, String obstacle)
    implements Serializable {
  /** Whether a join fails if its tasks cannot use a GPU; false unless set. */
  public static final String REQUIRED = "spark.vicinal.gpu.required";

  /** The most memory of a GPU, in MiB, that an executor takes; half of what is free unless set. */
  public static final String MEMORY = "spark.vicinal.gpu.memoryMegabytes";

  private static final long serialVersionUID = 1L;
  private static final String AMOUNT = "spark.task.resource.gpu.amount";

  /**
   * What the session says about GPUs.
   *
   * @param budgetMegabytes null for the default
   * @param local whether the tasks run in the driver, where Spark assigns no resources
   */
  public record Request(boolean required, @Nullable Integer budgetMegabytes, boolean local)
      implements Serializable {
    private static final long serialVersionUID = 1L;

    /** For the task that is running. */
    private Device open() {
      return Devices.open(
          local ? 0 : assigned(TaskContext.get().resourcesJMap().get("gpu")),
          budgetMegabytes == null
              ? OptionalLong.empty()
              : OptionalLong.of((long) budgetMegabytes << 20));
    }

    /** The card's name with its speed and the bytes of a block, or the obstacle alone. */
    private Tuple2<String, double[]> describe(int blockMegabytes) {
      try {
        Device device = open();
        DeviceSpeed speed = device.speed();
        BlockMemory memory = BlockMemory.ofTask((long) blockMegabytes << 20);
        memory.splitOffRun();
        double[] figures = {
          speed.callSeconds(),
          speed.pairSeconds(),
          speed.componentSeconds(),
          (double) memory.limit()
        };
        return new Tuple2<>(device.name(), figures);
      } catch (DeviceException e) {
        return new Tuple2<>(e.getMessage(), new double[0]);
      }
    }
  }

  /** The number of the first GPU that Spark has given a task. */
  static int assigned(@Nullable ResourceInformation gpus) {
    if (gpus == null || gpus.addresses().length == 0) {
      throw new DeviceException(
          "Spark assigns no GPU to tasks; set spark.executor.resource.gpu.amount and " + AMOUNT);
    }
    String address = gpus.addresses()[0];
    if (!address.matches("[0-9]{1,4}")) {
      throw new DeviceException(
          "Spark assigns the GPU '%s'; have the discovery script list GPUs by their numbers"
              .formatted(address));
    }
    return Integer.parseInt(address);
  }

  /**
   * Runs a job that asks an executor for its GPU.
   *
   * @param slots how many tasks run at a time
   */
  public static TaskGpu find(SparkContext spark, Request request, int slots, int blockMegabytes) {
    // Kryo needs no registration for a tuple of these types.
    Tuple2<String, double[]> found =
        CellRdd.noRows(spark, 1)
            .toJavaRDD()
            .mapPartitions(none -> List.of(request.describe(blockMegabytes)).iterator())
            .first();
    double[] figures = found._2();
    if (figures.length == 0) {
      return new TaskGpu(request, null, found._1());
    }
    double sharing = request.local() ? slots : 1 / spark.conf().getDouble(AMOUNT, 1);
    DeviceShare share =
        new DeviceShare(
            found._1(),
            new DeviceSpeed(figures[0], figures[1], figures[2]),
            (int) Math.max(1, Math.min(slots, sharing)),
            (long) figures[3]);
    return new TaskGpu(request, share, "");
  }

  /** For people who read a plan. */
  @Override
  public String toString() {
    return share == null ? "on the CPU, for " + obstacle : "on " + share.name();
  }

  /** The error of a join that requires a GPU and cannot use one. */
  public static VicinalException refusal(DeviceException obstacle) {
    return new VicinalException(
        ErrorCode.INVALID_CONFIGURATION,
        "Cannot join on a GPU: %s. To join on the CPU instead, unset %s"
            .formatted(obstacle.getMessage(), REQUIRED),
        obstacle);
  }

  /** The GPU of the running task; empty if the task falls back to the CPU. */
  Optional<Device> open(JoinMetrics metrics) {
    try {
      return Optional.of(request.open());
    } catch (DeviceException e) {
      observer(metrics).failed(e);
      return Optional.empty();
    }
  }

  /** Counts what the GPU does, and decides what follows its failure. */
  DeviceScan.Observer observer(JoinMetrics metrics) {
    return new DeviceScan.Observer() {
      @Override
      public void comparedOnDevice(long pairs) {
        metrics.gpuDistances().add(pairs);
      }

      @Override
      public void failed(DeviceException failure) {
        if (request.required()) {
          throw refusal(failure);
        }
        Devices.reportFallback(failure);
        metrics.gpuFallbacks().add(1);
      }
    };
  }
}
