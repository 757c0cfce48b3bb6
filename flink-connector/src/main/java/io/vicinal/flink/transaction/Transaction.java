package io.vicinal.flink.transaction;

import io.vicinal.api.StagedPart;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Batches that are committed together.
 *
 * @param writer the id under which the collection knows the sink
 * @param previous the transaction before it
 * @param checkpoint the id of the first checkpoint that holds it
 * @param batches at least one, in the order in which they are applied
 * @param form of its link
 */
public record Transaction(
    String writer, Link previous, long checkpoint, List<StagedBatch> batches, Link.Form form) {

  /** The property of a commit that names its checkpoint, for people who must restore a job. */
  static final String CHECKPOINT_PROPERTY = "flink.checkpoint";

  /** Copies the list. */
  public Transaction {
    batches = List.copyOf(batches);
  }

  Link link() {
    return previous.next(batches.get(0).part().id(), form);
  }

  long number() {
    return link().number();
  }

  /** Those of its commit; none for nodes that keep none. */
  Map<String, String> properties() {
    Map<String, String> properties = new HashMap<>(link().properties());
    if (form == Link.Form.PROPERTY) {
      properties.put(CHECKPOINT_PROPERTY, Long.toString(checkpoint));
    }
    return properties;
  }

  List<StagedPart> parts() {
    return batches.stream().map(StagedBatch::part).toList();
  }

  long changes() {
    return batches.stream().mapToLong(StagedBatch::changes).sum();
  }

  long firstMillis() {
    return batches.stream().mapToLong(StagedBatch::firstMillis).min().orElseThrow();
  }

  @Override
  public String toString() {
    return "transaction %s follows %s: %d changes in %d staged batches, checkpoint %d"
        .formatted(link(), previous, changes(), batches.size(), checkpoint);
  }
}
