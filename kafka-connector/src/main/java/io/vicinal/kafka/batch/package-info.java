/** Decodes the messages of a partition into a batch of changes. Internal. */
@NullMarked
package io.vicinal.kafka.batch;

import org.jspecify.annotations.NullMarked;
