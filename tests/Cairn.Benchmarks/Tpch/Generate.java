import io.trino.tpch.TpchEntity;
import io.trino.tpch.TpchTable;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;

/** Writes the TPC-H tables as text with the generator of Trino's tpch plugin. The arguments are the scale and a directory. */
public final class Generate {
    public static void main(String[] args) throws IOException {
        for (TpchTable<?> table : TpchTable.getTables()) {
            try (Writer text = Files.newBufferedWriter(Path.of(args[1], table.getTableName() + ".tbl"))) {
                write(table, Double.parseDouble(args[0]), text);
            }
        }
    }

    /** The header has the name and type of each column. Dates are days since 1970, and prices and quantities are hundredths. */
    private static <E extends TpchEntity> void write(TpchTable<E> table, double scale, Writer text) throws IOException {
        StringBuilder line = new StringBuilder();
        for (var column : table.getColumns()) {
            line.append(column.getColumnName()).append(' ').append(column.getType().getBase()).append('|');
        }

        endLine(line, text);
        for (E row : table.createGenerator(scale, 1, 1)) {
            for (var column : table.getColumns()) {
                switch (column.getType().getBase()) {
                    case IDENTIFIER -> line.append(column.getIdentifier(row));
                    case INTEGER -> line.append(column.getInteger(row));
                    case DATE -> line.append(column.getDate(row));
                    case DOUBLE -> line.append(Math.round(column.getDouble(row) * 100));
                    case VARCHAR -> line.append(column.getString(row));
                }

                line.append('|');
            }

            endLine(line, text);
        }
    }

    private static void endLine(StringBuilder line, Writer text) throws IOException {
        line.setCharAt(line.length() - 1, '\n');
        text.append(line);
        line.setLength(0);
    }
}
