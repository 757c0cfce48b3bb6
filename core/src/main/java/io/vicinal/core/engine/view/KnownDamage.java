package io.vicinal.core.engine.view;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.core.io.DamageRemedy;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.FileChecksum;
import io.vicinal.core.segment.SealedSegment;
import io.vicinal.core.segment.Segment;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers the damage that was found in the files of an open engine, and words its errors.
 *
 * <p>Damage to the present state refuses all further reads, as it would refuse the next opening.
 * Damage to a segment that only snapshots have refuses just the reads of those. Thread safe.
 */
public final class KnownDamage {
  private static final Logger logger = LoggerFactory.getLogger(KnownDamage.class);

  private final AtomicReference<@Nullable DamagedFileException> ofPresent = new AtomicReference<>();

  /** By descriptor, not by number: a snapshot of another collection has the same numbers. */
  private final Map<FileChecksum, DamagedFileException> ofFormerSegments =
      new ConcurrentHashMap<>();

  private volatile Optional<VicinalException> latent = Optional.empty();
  private volatile Runnable listener = () -> {};
  private volatile String subject = "the collection";
  private volatile Supplier<String> remedy = () -> DamageRemedy.ONLY_COPY;

  public KnownDamage() {}

  /**
   * Sets the words of errors.
   *
   * @param name as in "collection 'books', shard 0"
   * @param advice one of {@link DamageRemedy}, which may change as replicas move
   */
  public void describeAs(String name, Supplier<String> advice) {
    subject = name;
    remedy = advice;
  }

  /** Has something run whenever damage to the present state is found. */
  public void whenFound(Runnable action) {
    listener = action;
  }

  /** The first damage that was found in the present state. */
  public Optional<DamagedFileException> first() {
    return Optional.ofNullable(ofPresent.get());
  }

  /** Damage that reads of the present state do not meet, as in a snapshot or a log. */
  public Optional<VicinalException> latent() {
    return latent;
  }

  /** Records what a verification of all files has found of such damage. */
  public void recordLatent(Optional<VicinalException> damage) {
    latent = damage;
  }

  /** Throws {@link ErrorCode#DAMAGED_FILE} if the present state is known to be damaged. */
  public void requireNone() {
    DamagedFileException damage = ofPresent.get();
    if (damage != null) {
      throw DamageRemedy.error(subject, damage, remedy.get());
    }
  }

  /** Returns a view for a reader, or closes it and throws if it may show damage. */
  public EngineView admit(EngineView view) {
    try {
      requireNone();
      if (!ofFormerSegments.isEmpty()) {
        view.segments().forEach(each -> requireNoneIn(each.segment()));
      }
      return view;
    } catch (VicinalException e) {
      view.close();
      throw e;
    }
  }

  private void requireNoneIn(Segment segment) {
    DamagedFileException damage =
        segment instanceof SealedSegment sealed
            ? ofFormerSegments.get(sealed.descriptorChecksum())
            : null;
    if (damage != null) {
      throw inSnapshot(damage);
    }
  }

  /** Records damage to the present state, and returns the error for whoever found it. */
  public VicinalException inPresent(DamagedFileException damage) {
    VicinalException error = DamageRemedy.error(subject, damage, remedy.get());
    if (ofPresent.compareAndSet(null, damage)) {
      logger.error("{}", error.getMessage());
    }
    listener.run();
    return error;
  }

  /** As {@link #inPresent}, for a segment that has been merged away or dropped. */
  public VicinalException inFormerSegment(FileChecksum descriptor, DamagedFileException damage) {
    ofFormerSegments.putIfAbsent(descriptor, damage);
    return inSnapshot(damage);
  }

  /** Records damage, and returns its error, for a file that the present state does not need. */
  public VicinalException inSnapshot(DamagedFileException damage) {
    latent = Optional.of(damage);
    return DamageRemedy.error(
        "an earlier state of " + subject,
        damage,
        "the present records do not need this file. Use another snapshot or another replica, or"
            + " put the file back from a copy and restart");
  }
}
