@NullMarked
package io.vicinal.server.cli.read;

import org.jspecify.annotations.NullMarked;
