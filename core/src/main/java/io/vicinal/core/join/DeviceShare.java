package io.vicinal.core.join;

import io.vicinal.core.device.DeviceSpeed;
import java.io.Serializable;

/**
 * Describes what one task of a join has of a GPU.
 *
 * @param name of the card
 * @param tasks how many share the card, each of which waits for the work of all
 * @param blockBytes the heap of a task for the queries that meet the targets together
 */
public record DeviceShare(String name, DeviceSpeed speed, int tasks, long blockBytes)
    implements Serializable {
  private static final long serialVersionUID = 1L;
}
