package io.vicinal.formats;

import java.util.HashMap;
import java.util.Map;

/** Keeps in the collection that a message has shown something of its topic, for later readers. */
final class TopicFact {
  private final KeyEvidence evidence;
  private final String name;

  /** Spares each message a concatenation. */
  private final Map<String, String> factsByTopic = new HashMap<>();

  /** Collections keep the name for ever: whoever changes it loses the evidence. */
  TopicFact(KeyEvidence evidence, String name) {
    this.evidence = evidence;
    this.name = name;
  }

  void establish(Message message) {
    evidence.establish(fact(message));
  }

  boolean holds(Message message) {
    return evidence.cachedCount(fact(message)) > 0;
  }

  private String fact(Message message) {
    return factsByTopic.computeIfAbsent(message.topic(), topic -> name + "\n" + topic);
  }
}
