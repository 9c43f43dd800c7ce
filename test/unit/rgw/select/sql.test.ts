// The SQL of S3 Select: the results of expressions and statements, and the error codes of invalid ones.
import { beforeAll, describe, expect, test } from 'vitest'
import { ALL, json, Tables, toJson, withHeader } from './harness.ts'

const tables = new Tables()

describe('an expression', () => {
  beforeAll(async () => void (await tables.put('{"tags":["a","b"],"p":{"x":1,"y":2},"q":{"y":2.0,"x":1},"nothing":null}')))

  test.each([
    ['1 + 2 * 3, (1 + 2) * 3, 7 - 2 - 1, - -1, -7 / 2, -7 % 2', '7,9,4,1,-3,-1'],
    ['0.1 + 0.2, 1.50 * 2, 7.0 / 2, 5.5 % 2, 0 / 2.5, 100 / 0.1, 1e-1 + 0.2', '0.3,3.00,3.5,1.5,0,1000,0.30000000000000004'],
    ['-2.0 / 3', `-0.${'6'.repeat(37)}7`],
    ['9007199254740993 + 2, 9223372036854775808 + 1', '9007199254740995,9223372036854775809'],
    ["'2' * ' 3 ', '' + 1, NULL + 1, absent + 1", '6,null,null,null'],
    ['1 = 1.0, 1 <> 1e0, 1 != 2, 2 <= 2, 2 >= 3, 1 < 2 = TRUE, p = q', 'true,false,true,true,false,true,true'],
    ["'9' < '10', '9' < 10, 'x' < 10, 'x' = 10, 'True' = TRUE, '\uff5e' < '😀'", 'false,true,null,false,true,true'],
    ['NULL AND FALSE, NULL AND TRUE, NULL OR TRUE, NULL OR FALSE, NOT NULL, NULL = NULL', 'false,null,true,null,null,null'],
    ['TRUE OR TRUE AND FALSE, NOT 1 = 2, FALSE AND 1 / 0 = 1, NULL IS NOT TRUE, FALSE IS FALSE', 'true,true,false,true,true'],
    ['nothing IS NULL, nothing IS MISSING, absent IS NULL, absent IS NOT MISSING', 'true,false,true,false'],
    ['2 BETWEEN 2 AND 3, 4 NOT BETWEEN 2 AND 3, 1 BETWEEN 2 AND NULL, 3 BETWEEN 2 AND NULL', 'true,true,false,null'],
    ["2 IN (1, 1 + 1), 2 NOT IN (1), 2 NOT IN (1, NULL), 'b' IN tags, '2' IN [2]", 'true,true,null,true,true'],
    ["'abcabd' LIKE '%ab_', 'abc' LIKE 'A%', '😀' LIKE '_', '' LIKE '%%', 'ab' NOT LIKE 'a.'", 'true,false,true,true,true'],
    ["'5%' LIKE '5!%' ESCAPE '!', '55' LIKE '5!%' ESCAPE '!', '!x' LIKE '!!_' ESCAPE '!'", 'true,false,true'],
    ["CASE 2 WHEN 1 THEN 1 / 0 WHEN 2 THEN 'two' END, CASE WHEN NULL THEN 1 ELSE 2 END, CASE 1 WHEN 2 THEN 3 END", '"two",2,null'],
    ["COALESCE(absent, NULL, 3, 1 / 0), COALESCE(MISSING), NULLIF(2.0, 2), NULLIF(2, '2'), NULLIF([2], [2])", '3,null,null,2,null'],
    ["CAST('-2.9' AS INT), CAST(TRUE AS INTEGER), CAST('2.50' AS FLOAT), CAST('25e-3' AS DECIMAL(5, 1))", '-2,1,2.5,0.025'],
    ["CAST(1.0 AS STRING), CAST('FALSE' AS BOOL), CAST(2 AS BOOL), CAST(NULL AS INT)", '"1.0",false,true,null'],
    ["CHAR_LENGTH('a😀'), character_length(''), UPPER('é'), LOWER('É'), 'it''s ' || 1", `2,0,"É","é","it's 1"`],
    ["SUBSTRING('a😀cd', 2, 2), SUBSTRING('abcd' FROM 3), SUBSTRING('abcd' FROM -1 FOR 3), SUBSTRING('a', 5)", '"😀c","cd","a",""'],
    ["TRIM(' a '), TRIM(LEADING FROM ' a '), TRIM(TRAILING 'x😀' FROM 'xa😀x'), TRIM('x' FROM 'xx')", '"a","a ","xa",""'],
    ["TO_TIMESTAMP('2024T'), CAST('2024-02-29 10:00:01.250+0530' AS TIMESTAMP)", '"2024T","2024-02-29T10:00:01.250+05:30"'],
    ["`2024-01-01T01:00+01:00` = `2024T`, '2024-01-01T00:00:00.0000001Z' > `2024T`, UTCNOW() > `2020T`", 'true,true,true'],
    ['DATE_ADD(month, 1, `2024-01-31`), DATE_ADD(year, -1, `2024-02-29`)', '"2024-02-29","2023-02-28"'],
    ['DATE_ADD(month, 14, `2024T`), DATE_ADD(hour, 25, `2024T`)', '"2025-03T","2024-01-02T01:00-00:00"'],
    ['DATE_DIFF(year, `2020-06T`, `2024-05T`), DATE_DIFF(month, `2024-03-14`, `2024-01-15`), DATE_DIFF(day, `2024T`, `2025T`)', '3,-1,366'],
    ['DATE_DIFF(second, `2024-01-01T00:00:00.9Z`, `2024-01-01T01:00:02.1+01:00`)', '1'],
    ["EXTRACT(DAY FROM '2024-03-04T23:06-03:30'), EXTRACT(TIMEZONE_MINUTE FROM `2024-03-04T23:06-03:30`)", '4,-30'],
    [
      "TO_STRING(`2024-03-04T00:06:07.08Z`, 'MMMM MMM MMMMM d yy ''at'' h:mm:ss.SSS a n X')",
      '"March Mar M 4 24 at 12:06:07.080 AM 80000000 Z"',
    ],
    ["TO_STRING(`2024-03-04T15:00-07:00`, 'yyyy-MM-dd HH X XX xxx')", '"2024-03-04 15 -07 -0700 -07:00"'],
    ["tags[1], tags[2], P.X, p['y'], p['Y'], S3Object.p.x /* remark */ -- another\n", '"b",null,1,2,null,1'],
  ])('%s gives %s', async (expressions, values) => {
    expect(await tables.ask(`SELECT [${expressions}] AS v FROM S3Object`, json)).toBe(`{"v":[${values}]}\n`)
  })

  test.each([
    ['1 ? 2', 'LexerInvalidChar'],
    ["'open", 'LexerInvalidLiteral'],
    ['`2023-02-29`', 'LexerInvalidIONLiteral'],
    ['1 +', 'ParseExpectedExpression'],
    ['(1', 'ParseExpectedTokenType'],
    ['CASE 1 END', 'ParseExpectedWhenClause'],
    ['CAST(1 AS BLOB)', 'ParseExpectedTypeName'],
    ['EXTRACT(era FROM `2024T`)', 'ParseExpectedDatePart'],
    ['SUM(*)', 'ParseUnsupportedCallWithStar'],
    ['SUM(1, 2)', 'ParseNonUnaryAgregateFunctionCall'],
    ['tags[*]', 'ParseInvalidContextForWildcardInSelectList'],
    ['constructor(1)', 'UnsupportedFunction'],
    ['LOWER()', 'EvaluatorInvalidArguments'],
    ['LOWER(1)', 'IncorrectSqlFunctionArgumentType'],
    ['1.0 / 0', 'EvaluatorInvalidArguments'],
    ['tags + 1', 'InvalidDataType'],
    ['9223372036854775807 + 1', 'IntegerOverflow'],
    ['1e308 * 10', 'IntegerOverflow'],
    ["CAST('1e-999999999' AS DECIMAL)", 'IntegerOverflow'],
    ["CAST('' AS INT)", 'CastFailed'],
    ['CAST(p AS INT)', 'InvalidCast'],
    ["TO_TIMESTAMP('soon')", 'ValueParseFailure'],
    ['DATE_ADD(day, 99999999999999, `2024T`)', 'EvaluatorInvalidArguments'],
    ["TO_STRING(`2024T`, 'q')", 'EvaluatorInvalidTimestampFormatPatternToken'],
    ["'a' LIKE '!a' ESCAPE '!'", 'EvaluatorLikePatternInvalidEscapeSequence'],
    ["1 LIKE '1'", 'LikeInvalidInputs'],
  ])('%s is refused with %s', async (expression, code) => {
    expect(await tables.ask(`SELECT ${expression} FROM S3Object`, json)).toBe(`400 ${code}`)
  })
})

describe('a statement on CSV', () => {
  beforeAll(async () => void (await tables.put('Name,unit price,date,x,X\nfig,9.50,2024-03-01,1,2\nlime,10,2023-12-24\nplum,,,3,4,5\n')))

  test.each([
    ['select name, s._2 p, s."X" AS "Big X", 1 + 1 from s3object as s limit 1;', '{"name":"fig","p":"9.50","Big X":"2","_4":2}\n'],
    ['SELECT _1, "x" FROM S3Object WHERE "unit price" > 9.6', '{"_1":"lime"}\n'],
    [`${ALL} WHERE _6 IS NOT NULL`, '{"Name":"plum","unit price":"","date":"","x":"3","X":"4","_6":"5"}\n'],
    ['SELECT 0 n, s.* FROM S3Object s WHERE date < `2024T`', '{"n":0,"Name":"lime","unit price":"10","date":"2023-12-24"}\n'],
    ['SELECT COUNT(*), COUNT(_4), SUM(_2), AVG(_4) FROM S3Object LIMIT 1', '{"_1":3,"_2":2,"_3":19.50,"_4":2}\n'],
    ['SELECT MAX(_2) - MIN(_2), MIN(date) FROM S3Object', '{"_1":0.50,"_2":"2023-12-24"}\n'],
    ['SELECT COUNT(*), SUM(_2), MAX(_2) FROM S3Object WHERE FALSE', '{"_1":0,"_2":null,"_3":null}\n'],
    [`${ALL} LIMIT 0`, ''],
    ['SELECT x FROM S3Object', '400 AmbiguousFieldName'],
    ['SELECT "name" FROM S3Object', '400 MissingHeaders'],
    ['SELECT int(_2) AS a, a + 1 AS b, float(b) / 4 AS c FROM stdin WHERE _2 = 10 AND b > a', '{"a":10,"b":11,"c":2.75}\n'],
    ["SELECT 'x' AS name FROM S3Object WHERE name = 'fig'", '{"name":"x"}\n'],
    ["SELECT TO_TIMESTAMP('20240301T100000Z') AS t FROM S3Object WHERE t > '20240301T0959+0000' LIMIT 1", '{"t":"2024-03-01T10:00:00Z"}\n'],
    ['SELECT a + 1 AS b, b + 1 AS a FROM S3Object', '400 UnsupportedSqlStructure'],
    ['SELECT COUNT(*) AS n FROM S3Object WHERE n > 1', '400 UnsupportedSqlStructure'],
    ['SELECT typo AS typo FROM S3Object', '400 MissingHeaders'],
    ['SELECT _1 FROM S3Object WHERE name = "fig"', '400 MissingHeaders'],
    ['SELECT _0 FROM S3Object', '400 InvalidColumnIndex'],
    ['SELECT t.name FROM S3Object s', '400 InvalidTableAlias'],
    ['SELECT name, COUNT(*) FROM S3Object', '400 UnsupportedSqlStructure'],
    ['SELECT *, name FROM S3Object', '400 ParseAsteriskIsNotAloneInSelectList'],
    ['SELECT FROM S3Object', '400 ParseEmptySelect'],
    ['SELECT 1', '400 ParseSelectMissingFrom'],
    ['SELECT * FROM fruit', '400 InvalidDataSource'],
    [`${ALL}[*].a`, '400 InvalidKeyPath'],
    [`${ALL} a, S3Object b`, '400 MultipleDataSourcesUnsupported'],
    [`${ALL} WHERE COUNT(*) > 1`, '400 UnsupportedSqlStructure'],
    [`${ALL} ORDER BY name`, '400 UnsupportedSqlOperation'],
    [`${ALL} LIMIT -1`, '400 EvaluatorNegativeLimit'],
  ])('%s answers %j', async (sql, result) => {
    expect(await tables.ask(sql, { ...withHeader, ...toJson })).toBe(result)
  })

  test('without a header may have strings in double quotes, except as a whole column', async () => {
    expect(await tables.ask('SELECT "_2" || "!" FROM stdin WHERE _1 IN ("fig", "kiwi");')).toBe('9.50!\n')
    expect(await tables.ask('SELECT "Name" FROM S3Object')).toBe('400 MissingHeaders')
  })

  test('cannot multiply its work or its depth through aliases', async () => {
    const chain = (length: number, step: (last: string) => string): Promise<string> => {
      const columns = Array.from({ length }, (_, n) => `${step(`a${n + 1}`)} AS a${n}`)
      return tables.ask(`SELECT ${columns.join()}, _1 AS a${length} FROM S3Object`)
    }
    expect(await chain(40, (last) => `${last} || ${last}`)).toBe('400 ExternalEvalException')
    expect(await chain(1000, (last) => last)).toBe('400 UnsupportedSqlStructure')
  })

  test('is refused with the place of its mistake', async () => {
    await expect(tables.events(`${ALL}\nLIMIT 1 2`).next()).rejects.toThrow("Expected the end of the query at line 2, column 9, found '2'.")
  })

  test('may have thousands of alternatives, but neither any depth nor any length', async () => {
    const where = (condition: string): Promise<string> => tables.ask(`SELECT _1 FROM S3Object WHERE ${condition}`)
    expect(await where(`${"_1 = 'no' OR ".repeat(3000)}_1 = 'fig'`)).toBe('fig\n')
    expect(await where(`${'('.repeat(199)}_1 = 'fig'${')'.repeat(199)}`)).toBe('fig\n')
    for (const opening of ['(', 'NOT ', '- ', '1 + ', '[', 'a.']) {
      expect(await where(`${opening.repeat(10_000)}a`)).toBe('400 UnsupportedSqlStructure')
    }
    expect(await where(' '.repeat(256 << 10))).toBe('400 ExpressionTooLong')
  })
})

describe('a statement on JSON', () => {
  beforeAll(async () => void (await tables.put('{"aside":{"books":[1]},"books":[{"id":1,"by":{"n":"A"}},{},{"id":3}]} {"books":[]}')))

  test.each([
    ['SELECT id FROM S3Object[*].books[*].id', '{"id":1} {} {"id":3} {}'],
    ['SELECT _1.by.n FROM S3Object[*].books[*] WHERE id = 1', '{"n":"A"}'],
    ["SELECT b.by.* FROM S3Object[*]['books'][0] b", '{"n":"A"} {}'],
    ['SELECT * FROM S3Object[*].*.books v WHERE v IS NOT MISSING', '{"_1":[1]}'],
    ['SELECT COUNT(*), SUM(b.id) FROM S3Object[*].books[*] b', '{"_1":3,"_2":4}'],
    ['SELECT s.books[2] FROM S3Object s', '{"_1":{"id":3}} {}'],
    ['SELECT * FROM S3Object.books', '400 InvalidKeyPath'],
  ])('%s answers %s', async (sql, result) => {
    expect((await tables.ask(sql, json)).trim().replaceAll('\n', ' ')).toBe(result)
  })
})

test('the work on one record has a limit', async () => {
  await tables.put('a'.repeat(500_000))
  expect(await tables.ask(`${ALL} WHERE _1 LIKE '${'%a'.repeat(50)}b'`)).toBe('')
  expect(await tables.ask(`${ALL} WHERE _1 LIKE '%${'a'.repeat(10_000)}b'`)).toBe('400 ExternalEvalException')
  expect(await tables.ask(`SELECT ${'_1, '.repeat(2000)}1 FROM S3Object`)).toBe('400 ExternalEvalException')
})
