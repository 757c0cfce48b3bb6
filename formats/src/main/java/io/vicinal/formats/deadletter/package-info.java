/**
 * How refused messages reach a dead-letter topic. Internal: the connectors share it, and each adds
 * only its transport.
 */
@NullMarked
package io.vicinal.formats.deadletter;

import org.jspecify.annotations.NullMarked;
