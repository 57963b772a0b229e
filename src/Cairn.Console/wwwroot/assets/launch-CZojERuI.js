import{n as t,aO as a}from"./index-CEHBmHza.js";let n=null;function r(e){n=e,t(`/tables${a({query:e,view:"rows"})}`)}function l(){const e=n;return n=null,e}export{r as l,l as t};
