package io.vicinal.api;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.UUID;

/**
 * A name under which parts are {@linkplain Staging#ownedBy staged}, to find them again when their
 * receipts are lost. It protects nothing: whoever may write can use any.
 *
 * <p>The first half of such a part's id is that of the name's UUID of version 3, and all that is
 * kept of the owner; so the formula is part of the format. Other parts have ids of version 4.
 *
 * @param name as the {@linkplain TransactionId#writer id of a writer}
 */
public record PartOwner(String name) {
  /** Refuses another name, with {@link ErrorCode#INVALID_ARGUMENT}. */
  public PartOwner {
    Names.checkOwner(name);
  }

  /** Whether a part was staged under this name. */
  public boolean owns(StagedPart part) {
    return part.id().getMostSignificantBits() == digest();
  }

  /** An id for a part of this owner; its second half is random. For nodes. */
  public UUID newId() {
    return new UUID(digest(), UUID.randomUUID().getLeastSignificantBits());
  }

  private long digest() {
    return UUID.nameUUIDFromBytes(name.getBytes(US_ASCII)).getMostSignificantBits();
  }
}
