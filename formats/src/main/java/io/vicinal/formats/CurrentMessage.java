package io.vicinal.formats;

import io.vicinal.formats.options.Ambiguities;
import java.util.HashMap;
import java.util.Map;

/** Tracks the message that a decoder is reading, for the decisions of {@link Ambiguities}. */
final class CurrentMessage implements Ambiguities.Origin {
  private final KeyEvidence evidence;
  private final Map<String, Boolean> upgradedByTopic = new HashMap<>();
  private Message message = MessageDecoder.NOWHERE;

  CurrentMessage(KeyEvidence evidence) {
    this.evidence = evidence;
  }

  void set(Message message) {
    this.message = message;
  }

  @Override
  public String place() {
    return message.toString();
  }

  @Override
  public boolean isUpgraded() {
    return upgradedByTopic.computeIfAbsent(message.topic(), evidence::isUpgraded);
  }
}
