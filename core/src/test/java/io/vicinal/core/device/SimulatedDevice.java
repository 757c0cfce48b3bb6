package io.vicinal.core.device;

import io.vicinal.core.vector.Candidates;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/**
 * Does on the CPU what {@link Workspace} specifies, with the roundings of float16. Its small
 * batches and runs give small inputs many of both.
 */
public final class SimulatedDevice implements Device {
  private static final int ROW_ROOM = 6000;
  private static final int QUERY_ROOM = 50;

  private final AtomicInteger selections = new AtomicInteger();
  private final AtomicInteger borrowed = new AtomicInteger();
  private volatile int lostAt = Integer.MAX_VALUE;

  /** Fails every selection after so many. */
  public SimulatedDevice lostAfter(int selections) {
    lostAt = selections;
    return this;
  }

  /** How many batches it was asked to select for. */
  public int selections() {
    return selections.get();
  }

  /** How many workspaces are not given back. */
  public int borrowed() {
    return borrowed.get();
  }

  @Override
  public String name() {
    return "Simulated GPU";
  }

  /** About as fast as an H200, and worth even the smallest comparison. */
  @Override
  public DeviceSpeed speed() {
    return new DeviceSpeed(0, 6e-13, 3e-15);
  }

  @Override
  public int rowRoom(int width) {
    return ROW_ROOM;
  }

  @Override
  public Workspace borrow(int width) {
    borrowed.incrementAndGet();
    return new Simulation();
  }

  /** The nearest float16, which has 11 digits and no exponent below −14. */
  static float toHalf(float number) {
    int last = Math.max(-14, Math.getExponent(number)) - 10;
    double rounded = Math.scalb(Math.rint(Math.scalb((double) number, -last)), last);
    return (float) (Math.abs(rounded) > 65_504 ? rounded * Double.POSITIVE_INFINITY : rounded);
  }

  private static float[] toHalves(float[] vector, float scale) {
    float[] halves = new float[vector.length];
    for (int i = 0; i < halves.length; i++) {
      halves[i] = toHalf(vector[i] * scale);
    }
    return halves;
  }

  private final class Simulation implements Workspace {
    private final List<float[]> rows = new ArrayList<>();
    private final List<Float> biases = new ArrayList<>();
    private final List<long[]> wanted = new ArrayList<>();
    private final float[] bars = new float[QUERY_ROOM];
    private List<long[]> selected = List.of();

    @Override
    public void addRow(float[] vector, float scale, float bias) {
      rows.add(toHalves(vector, scale));
      biases.add(bias);
    }

    @Override
    public int queryRoom(int kept) {
      return QUERY_ROOM;
    }

    @Override
    public void addQuery(float[] vector, float scale, float weight, float bar, int visible) {
      float[] query = toHalves(vector, scale);
      bars[wanted.size()] = bar;
      wanted.add(
          IntStream.range(0, Math.min(visible, rows.size()))
              .mapToLong(row -> Candidates.of(key(query, weight, row), row))
              .filter(candidate -> Candidates.rank(candidate) < bar)
              .sorted()
              .toArray());
    }

    private float key(float[] query, float weight, int row) {
      float[] vector = rows.get(row);
      float sum = 0;
      for (int i = 0; i < query.length; i++) {
        sum += query[i] * vector[i];
      }
      return (float) (biases.get(row) - (double) weight * toHalf(sum));
    }

    @Override
    public void select(int kept) {
      if (selections.getAndIncrement() >= lostAt) {
        throw new DeviceException("the simulated GPU is lost");
      }
      for (int query = 0; query < wanted.size(); query++) {
        if (wanted.get(query).length > kept) {
          bars[query] = Candidates.rank(wanted.get(query)[kept]);
        }
      }
      selected = List.copyOf(wanted);
      wanted.clear();
    }

    @Override
    public float bar(int query) {
      return bars[query];
    }

    @Override
    public int candidates(int query, long[] into) {
      long[] below =
          Arrays.stream(selected.get(query))
              .filter(candidate -> Candidates.rank(candidate) < bars[query])
              .toArray();
      for (int i = 0; i < below.length; i++) {
        into[i] = below[below.length - 1 - i];
      }
      return below.length;
    }

    @Override
    public void close() {
      borrowed.decrementAndGet();
    }
  }
}
