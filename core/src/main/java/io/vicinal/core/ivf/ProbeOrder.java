package io.vicinal.core.ivf;

import java.util.Objects;

/**
 * Orders the cells of an index for one query. It estimates only the cells of the nearest lists, and
 * takes in farther lists as the search goes on. The order does not depend on how much of it is
 * used, so one order calibrates every ef. For one thread.
 */
final class ProbeOrder {
  /** The calibrated order chooses its cells among at least so many times as many. */
  static final int CHOICE = 6;

  private final CellTable table;
  private final RankEstimates estimates;
  private final int codeLongs;
  private final LazyOrder lists;
  private final LazyOrder cells;
  private final int choice;
  private int estimatedLists;

  /** The choice is 1 to {@link #CHOICE}. A smaller choice keeps the cells in fewer lists. */
  ProbeOrder(IvfFile file, RankEstimates estimates, int choice) {
    int count = file.table().lists();
    this.choice = choice;
    this.table = file.cells();
    this.estimates = estimates;
    this.codeLongs = file.codeLongs();
    this.lists = new LazyOrder(count);
    this.cells = table.dividesLists() ? new LazyOrder(count) : lists;
    for (int list = 0; list < count; list++) {
      lists.add(file.ranking().rank(list, estimates.ofCentroid(list)), list);
    }
  }

  /** About the heap of an order of which a search uses some share. */
  static long bytes(IvfFile file, double share) {
    double estimated = file.cells().count() * Math.min(1, 2 * CHOICE * share);
    return (long) (Long.BYTES * (2.0 * file.table().lists() + estimated));
  }

  int size() {
    return table.count();
  }

  int firstList() {
    return lists.number(0);
  }

  /** The cell at a place. */
  int cell(int place) {
    sortThrough(place);
    return cells.number(place);
  }

  /** The rank of that cell. Ranks ascend, except for the cells of a list that came late. */
  float rank(int place) {
    sortThrough(place);
    return cells.rank(place);
  }

  private void sortThrough(int place) {
    Objects.checkIndex(place, size());
    while (place >= cells.sorted()) {
      long wanted = Math.min(size(), (long) choice * cells.nextSorted());
      while (cells.size() < wanted) {
        estimateCells(lists.number(estimatedLists++));
      }
      cells.sortNext();
    }
  }

  private void estimateCells(int list) {
    estimates.begin(list);
    for (int cell = table.firstCell(list); cell < table.firstCell(list + 1); cell++) {
      cells.add(estimates.estimate(table.codes(), (cell + 1) * codeLongs), cell);
    }
  }
}
