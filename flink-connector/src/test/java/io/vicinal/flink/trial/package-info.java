/** The packaged connector between real processes of Kafka, Flink and Vicinal, which are killed. */
@NullMarked
package io.vicinal.flink.trial;

import org.jspecify.annotations.NullMarked;
