import{n as t,aN as a}from"./index-DQPFECN7.js";let n=null;function r(e){n=e,t(`/tables${a({query:e,view:"rows"})}`)}function l(){const e=n;return n=null,e}export{r as l,l as t};
