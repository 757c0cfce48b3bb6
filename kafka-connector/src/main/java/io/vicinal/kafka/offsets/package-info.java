/**
 * Keeps a group's offsets in the collection, and commits each batch together with its offset.
 * Internal.
 */
@NullMarked
package io.vicinal.kafka.offsets;

import org.jspecify.annotations.NullMarked;
