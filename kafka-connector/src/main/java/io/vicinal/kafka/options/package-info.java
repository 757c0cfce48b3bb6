/** Holds the options that the command and the Connect sink share. Internal. */
@NullMarked
package io.vicinal.kafka.options;

import org.jspecify.annotations.NullMarked;
