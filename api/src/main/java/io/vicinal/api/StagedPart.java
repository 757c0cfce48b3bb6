package io.vicinal.api;

import java.util.UUID;

/**
 * The receipt for changes, or for a segment, that were {@linkplain Staging staged}. Any process may
 * commit it, through any node.
 *
 * @param id chosen by the node, at random; its first half tells its {@link PartOwner}, if any
 */
public record StagedPart(UUID id) {}
