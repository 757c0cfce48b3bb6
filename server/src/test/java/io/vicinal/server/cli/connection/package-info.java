@NullMarked
package io.vicinal.server.cli.connection;

import org.jspecify.annotations.NullMarked;
