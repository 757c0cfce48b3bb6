/**
 * Handles the peculiarities of Debezium's headers, of MongoDB and of PostgreSQL that need no stored
 * state. Internal.
 */
@NullMarked
package io.vicinal.formats.debezium;

import org.jspecify.annotations.NullMarked;
