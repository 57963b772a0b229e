// Defines a model with Sequelize, creates its table, and changes and queries rows. The argument is the server's URL.
import assert from 'node:assert/strict';
import { DataTypes, Op, Sequelize } from 'sequelize';

async function useSchema(options) {
  const db = new Sequelize(process.argv[2], { logging: false, ...options });
  await db.authenticate();
  const Order = db.define('Order', {
    customerName: { type: DataTypes.STRING, allowNull: false },
    price: DataTypes.DECIMAL(10, 2),
    weight: DataTypes.DOUBLE,
    isPaid: DataTypes.BOOLEAN,
    due: DataTypes.DATEONLY,
  });
  await db.sync();
  await db.sync();

  const values = { customerName: "O'Brien ü", price: '19.99', weight: 0.1 + 0.2, isPaid: false, due: '2024-02-29' };
  const created = await Order.create(values);
  assert.equal(created.id, 1);
  await Order.bulkCreate([{ customerName: 'b', price: '1.50' }, { customerName: 'c', price: '2.25' }]);
  const found = await Order.findByPk(1, { raw: true });
  assert.deepEqual(found, { id: 1, ...values, createdAt: created.createdAt, updatedAt: created.updatedAt });
  assert.deepEqual(await Order.update({ isPaid: true }, { where: { price: { [Op.lt]: 10 } } }), [2]);
  assert.equal(await Order.count({ where: { isPaid: true } }), 2);
  assert.equal(await Order.destroy({ where: { customerName: { [Op.iLike]: 'B%' } } }), 1);

  const transaction = await db.transaction();
  await Order.create({ customerName: 'undone' }, { transaction });
  await transaction.rollback();
  assert.deepEqual((await Order.findAll({ order: [['id', 'DESC']] })).map(order => order.id), [3, 1]);

  // The catalog has the name of the table "Orders" in lower case.
  const [index] = await db.getQueryInterface().showIndex('orders');
  assert.deepEqual([index.primary, index.fields.map(field => field.attribute)], [true, ['id']]);
  await Order.drop();
  await db.close();
}

await useSchema({});
await useSchema({ schema: 'public', timezone: '+05:30' });
console.log('ok');
