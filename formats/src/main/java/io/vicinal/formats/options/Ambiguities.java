package io.vicinal.formats.options;

import io.vicinal.api.Printable;
import io.vicinal.api.VicinalException;
import io.vicinal.formats.value.Remedy;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Refuses or accepts messages that can be read in two ways. A pipeline that release 0.1.0 began
 * keeps the reading of that release, with a warning. Other pipelines refuse the message. The option
 * {@code ambiguous-messages} overrides both defaults.
 *
 * <p>It also logs the doubts that never refuse a message. Its counts only thin out the log.
 */
public final class Ambiguities {
  private static final Logger logger = LoggerFactory.getLogger(Ambiguities.class);

  /** Describes the message that is being decoded. */
  public interface Origin {
    /** Returns the topic, partition and offset, for a log line. */
    String place();

    /** Returns whether release 0.1.0 began the pipeline of the message's topic. */
    boolean isUpgraded();
  }

  private final FormatOptions options;
  private final Origin current;
  private final Map<String, AtomicLong> countsByOption = new HashMap<>();

  /** Creates the policy for one decoder. */
  public Ambiguities(FormatOptions options, Origin current) {
    this.options = options;
    this.current = current;
  }

  /** Whether an ambiguity is accepted that the given option would settle. */
  public boolean accepts(String option) {
    if (options.ambiguousMessages.isPresent()) {
      return options.ambiguousMessages.get() == FormatOptions.AmbiguousMessages.WARN;
    }
    return !options.isGiven(option) && current.isUpgraded();
  }

  /**
   * Throws the refusal unless it is accepted. Logs the 1st, 10th, 100th and so on for an option.
   */
  public void refuseOrWarn(String option, VicinalException refusal) {
    if (!accepts(option)) {
      throw refusal;
    }
    long count = count(option);
    if (isLogged(count)) {
      logger.warn(
          "{}: reading an ambiguous message as release 0.1.0 did ({} of this kind so far): {}."
              + " The option {}=fail refuses such messages",
          current.place(),
          count,
          Printable.of(String.valueOf(refusal.getMessage())),
          FormatOptions.AMBIGUOUS_MESSAGES);
    }
  }

  /**
   * Logs how a message was read that an option would settle, as seldom as {@link #refuseOrWarn}.
   */
  public void warn(String option, Supplier<Remedy> reading) {
    long count = count(option);
    if (isLogged(count)) {
      logger.warn(
          "{}: {} ({} of this kind so far)",
          current.place(),
          Printable.of(reading.get().text()),
          count);
    }
  }

  private long count(String option) {
    return countsByOption.computeIfAbsent(option, first -> new AtomicLong()).incrementAndGet();
  }

  private static boolean isLogged(long count) {
    return Math.log10((double) count) % 1 == 0;
  }
}
